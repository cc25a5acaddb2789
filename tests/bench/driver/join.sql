\set id random(1, 100000)
SELECT a.balance, c.name, b.name
FROM account a JOIN customer c ON c.id = a.customer JOIN branch b ON b.id = c.branch
WHERE a.id = :id;
