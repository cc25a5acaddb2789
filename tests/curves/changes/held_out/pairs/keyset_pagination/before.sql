-- Before: page by the last id seen instead of by OFFSET
CREATE TABLE articles (id int PRIMARY KEY, title varchar(60) NOT NULL, likes int NOT NULL);
INSERT INTO articles SELECT i, 'Notes from the field', 0 FROM generate_series(1, 6000) AS s(i);

-- transaction browse, weight 9
\set p random(1, 300)
\set seen (:p - 1) * 20
SELECT id, title, likes FROM articles ORDER BY id LIMIT 20 OFFSET :seen;

-- transaction like_article, weight 1
\set k random(1, 6000)
UPDATE articles SET likes = likes + 1 WHERE id = :k;
