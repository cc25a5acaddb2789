-- parents_1
SELECT r.id FROM replies r WHERE r.id = :k;
-- parents_2
SELECT r.id, t.state FROM replies r JOIN tickets t ON t.id = r.ticket_id WHERE r.id = :k;
-- parents_3
SELECT r.id, t.state, p.name FROM replies r JOIN tickets t ON t.id = r.ticket_id JOIN people p ON p.id = t.author_id WHERE r.id = :k;
-- parents_4
SELECT r.id, t.state, p.name, m.tier FROM replies r JOIN tickets t ON t.id = r.ticket_id JOIN people p ON p.id = t.author_id JOIN teams m ON m.id = p.team_id WHERE r.id = :k;
-- children_1
SELECT p.name FROM people p WHERE p.id = :k;
-- children_2
SELECT p.name, t.state FROM people p LEFT JOIN tickets t ON t.author_id = p.id WHERE p.id = :k;
-- children_3
SELECT p.name, t.state, r.kind FROM people p LEFT JOIN tickets t ON t.author_id = p.id LEFT JOIN replies r ON r.ticket_id = t.id WHERE p.id = :k;
-- subquery_1
SELECT t.state FROM tickets t WHERE t.id = :k;
-- subquery_2
SELECT t.state FROM tickets t WHERE t.id = :k AND EXISTS (SELECT 1 FROM replies r WHERE r.ticket_id = t.id);
-- scalar_2
SELECT t.state, (SELECT p.name FROM people p WHERE p.id = t.author_id) FROM tickets t WHERE t.id = :k;
