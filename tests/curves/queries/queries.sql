-- rails_through
SELECT replies.* FROM replies INNER JOIN tickets ON replies.ticket_id = tickets.id WHERE tickets.author_id = :k;
-- rails_two_joins
SELECT replies.* FROM replies INNER JOIN tickets ON tickets.id = replies.ticket_id INNER JOIN people ON people.id = tickets.author_id WHERE people.email = 'p77@example.org';
-- rails_scope
SELECT tickets.* FROM tickets WHERE tickets.deleted_at IS NULL AND tickets.state = 'closed' AND tickets.assignee_id = :k;
-- rails_preload
SELECT replies.* FROM replies WHERE replies.kind = 'public' AND replies.ticket_id IN (11, 12, 13, 14, 15);
-- rails_eager_load
SELECT tickets.id AS t0_r0, replies.id AS t1_r0 FROM tickets LEFT OUTER JOIN replies ON replies.ticket_id = tickets.id WHERE replies.author_id = :k;
-- rails_first
SELECT tickets.* FROM tickets WHERE tickets.state = 'open' AND tickets.author_id = :k ORDER BY tickets.id ASC LIMIT 1;
-- rails_missing
SELECT tickets.* FROM tickets LEFT OUTER JOIN replies ON replies.ticket_id = tickets.id WHERE replies.id IS NULL AND tickets.team_id = :k;
-- rails_lock
SELECT tickets.* FROM tickets INNER JOIN people ON people.id = tickets.assignee_id WHERE people.email = 'p77@example.org' FOR UPDATE;
-- django_many_to_many
SELECT DISTINCT tickets.id, tickets.state FROM tickets INNER JOIN label_ticket ON (tickets.id = label_ticket.ticket_id) INNER JOIN labels ON (label_ticket.label_id = labels.id) WHERE labels.name = 'label77';
-- django_select_related
SELECT tickets.id, a.name FROM tickets LEFT OUTER JOIN people a ON (tickets.assignee_id = a.id) INNER JOIN people b ON (tickets.author_id = b.id) WHERE b.team_id = :k;
-- django_exists
SELECT people.id FROM people WHERE EXISTS (SELECT 1 AS a FROM tickets U0 WHERE (U0.author_id = (people.id) AND U0.state = 'urgent') LIMIT 1);
-- django_page
SELECT tickets.id FROM tickets INNER JOIN teams ON (tickets.team_id = teams.id) WHERE teams.tier = 'free' ORDER BY tickets.opened_at DESC LIMIT 21;
-- django_count
SELECT COUNT(*) AS n FROM replies INNER JOIN tickets ON (replies.ticket_id = tickets.id) WHERE (tickets.opened_at >= 9950 AND replies.kind = 'public');
-- django_in_subquery
SELECT replies.id FROM replies WHERE (replies.kind = 'public' AND replies.ticket_id IN (SELECT U0.id FROM tickets U0 WHERE U0.assignee_id = :k));
-- django_by_name
SELECT replies.id FROM replies INNER JOIN people ON (replies.author_id = people.id) WHERE people.name = 'name77';
-- django_claim
SELECT tickets.id FROM tickets INNER JOIN teams ON (tickets.team_id = teams.id) WHERE teams.tier = 'gold' ORDER BY tickets.opened_at ASC LIMIT 1 FOR UPDATE OF tickets SKIP LOCKED;
-- laravel_where_has
select * from tickets where exists (select * from replies where tickets.id = replies.ticket_id and author_id = :k) and tickets.deleted_at is null;
-- laravel_belongs_to
select * from replies where exists (select * from tickets where replies.ticket_id = tickets.id and assignee_id = :k and tickets.deleted_at is null);
-- laravel_has_label
select * from tickets where exists (select * from labels inner join label_ticket on labels.id = label_ticket.label_id where tickets.id = label_ticket.ticket_id and name = 'label77');
-- laravel_pivot
select labels.*, label_ticket.ticket_id as pivot_ticket_id from labels inner join label_ticket on labels.id = label_ticket.label_id where label_ticket.ticket_id in (5, 6, 7);
-- laravel_with_count
select tickets.*, (select count(*) from replies where tickets.id = replies.ticket_id and kind = 'public') as replies_count from tickets where author_id = :k and tickets.deleted_at is null;
-- laravel_latest
select * from tickets where state = 'closed' and tickets.deleted_at is null order by opened_at desc limit 15;
-- laravel_lock
select * from tickets where state = 'closed' and author_id = :k for update;
-- hibernate_fetch
select t1_0.id, r1_0.id from tickets t1_0 left join replies r1_0 on t1_0.id = r1_0.ticket_id left join people a1_0 on a1_0.id = t1_0.author_id where a1_0.email = 'p77@example.org';
-- hibernate_cross
select reply0_.id from replies reply0_ cross join tickets ticket1_ where reply0_.ticket_id = ticket1_.id and ticket1_.author_id in (:k, 78, 79);
-- hibernate_rare_state
select t1_0.id from tickets t1_0 where t1_0.team_id = 1 and t1_0.state = 'urgent';
-- hibernate_large_team
select t1_0.id from tickets t1_0 join teams t2_0 on t2_0.id = t1_0.team_id where t2_0.slug = 'team1' and t1_0.assignee_id = :k;
-- hibernate_report
select t1_0.state, count(r1_0.id) from tickets t1_0 join replies r1_0 on t1_0.id = r1_0.ticket_id group by t1_0.state;
-- hibernate_page
select r1_0.id from replies r1_0 join tickets t1_0 on t1_0.id = r1_0.ticket_id where t1_0.assignee_id = :k order by r1_0.id desc limit 10;
-- hibernate_lock
select r1_0.id from replies r1_0 join tickets t1_0 on t1_0.id = r1_0.ticket_id where t1_0.author_id = :k and r1_0.kind = 'public' for update;
