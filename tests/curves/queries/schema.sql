-- A help desk. A third of the tickets belong to one team, most are closed, and many have no assignee.
CREATE TABLE digit (n int);
INSERT INTO digit VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
CREATE TABLE counter (i int PRIMARY KEY);
INSERT INTO counter SELECT 1 + a.n * 10000 + b.n * 1000 + c.n * 100 + d.n * 10 + e.n FROM digit a, digit b, digit c, digit d, digit e WHERE a.n < 2 ORDER BY 1;

CREATE TABLE teams (id int PRIMARY KEY, slug varchar(20) NOT NULL UNIQUE, tier varchar(10) NOT NULL);
CREATE TABLE people (id int PRIMARY KEY, team_id int NOT NULL, email varchar(40) NOT NULL UNIQUE, name varchar(40), deleted_at int);
CREATE TABLE tickets (id int PRIMARY KEY, team_id int NOT NULL, author_id int NOT NULL, assignee_id int, state varchar(10) NOT NULL, opened_at int NOT NULL, deleted_at int);
CREATE TABLE replies (id int PRIMARY KEY, ticket_id int NOT NULL, author_id int, kind varchar(10) NOT NULL, body varchar(40));
CREATE TABLE labels (id int PRIMARY KEY, name varchar(20) NOT NULL UNIQUE);
CREATE TABLE label_ticket (ticket_id int, label_id int, PRIMARY KEY (ticket_id, label_id));
CREATE INDEX people_deleted ON people (deleted_at);
CREATE INDEX people_team ON people (team_id);
CREATE INDEX tickets_deleted ON tickets (deleted_at);
CREATE INDEX tickets_state ON tickets (state);
CREATE INDEX tickets_team ON tickets (team_id);
CREATE INDEX tickets_assignee ON tickets (assignee_id);
CREATE INDEX tickets_author ON tickets (author_id);
CREATE INDEX tickets_opened ON tickets (opened_at);
CREATE INDEX replies_kind ON replies (kind);
CREATE INDEX replies_author ON replies (author_id);
CREATE INDEX replies_ticket ON replies (ticket_id);
CREATE INDEX label_ticket_label ON label_ticket (label_id);

INSERT INTO teams SELECT i, concat('team', i), CASE WHEN i % 10 = 0 THEN 'gold' ELSE 'free' END FROM counter WHERE i <= 100;
INSERT INTO people SELECT i, 1 + i % 100, concat('p', i, '@example.org'), concat('name', i), CASE WHEN i % 50 = 0 THEN i END FROM counter WHERE i <= 3000;
INSERT INTO tickets SELECT i, CASE WHEN i % 3 = 0 THEN 1 ELSE 1 + i % 100 END, 1 + i * 7 % 2999, CASE WHEN i % 5 < 2 THEN 1 + i % 499 END,
    CASE WHEN i % 997 = 0 THEN 'urgent' WHEN i % 7 = 0 THEN 'open' ELSE 'closed' END, i, CASE WHEN i % 40 = 0 THEN i END FROM counter WHERE i <= 10000;
INSERT INTO replies SELECT i, 1 + i * 13 % 9973, CASE WHEN i % 4 > 0 THEN 1 + i % 2999 END, CASE WHEN i % 9 = 0 THEN 'private' ELSE 'public' END, 'text' FROM counter;
INSERT INTO labels SELECT i, concat('label', i) FROM counter WHERE i <= 400;
INSERT INTO label_ticket SELECT i, CASE WHEN i % 2 = 0 THEN 1 ELSE 1 + i % 399 END FROM counter WHERE i <= 10000;
