-- A name must be free within its tenant.
-- Run with -c 32 -T 30 at ser
CREATE TABLE article (id bigserial PRIMARY KEY, tenant uuid NOT NULL, slug text NOT NULL, UNIQUE (tenant, slug));
INSERT INTO article (tenant, slug) SELECT md5((i % 20)::text)::uuid, substr(md5(i::text), 1, 10 + i % 20) FROM generate_series(1, 6000) AS i;
ANALYZE;

-- transaction call
\set pause random(180, 420)
\set t random(0, 19)
\set k random(100000, 2000000000)
BEGIN;
SELECT id FROM article WHERE tenant = md5(:t::text)::uuid AND slug = md5(:k::text);
\sleep :pause ms
INSERT INTO article (tenant, slug) VALUES (md5(:t::text)::uuid, md5(:k::text));
COMMIT;
