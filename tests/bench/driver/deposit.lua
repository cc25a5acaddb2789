-- deposit.sql, for sysbench.
local connection

function thread_init()
    connection = sysbench.sql.driver():connect()
end

function event()
    local id = sysbench.rand.uniform(1, 100000)
    connection:query("BEGIN")
    connection:query("UPDATE account SET balance = balance + 1 WHERE id = " .. id)
    connection:query("SELECT balance FROM account WHERE id = " .. id)
    connection:query("COMMIT")
end
