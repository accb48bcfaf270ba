-- Returns a text that differs from server to server, or an empty one. It changes nothing.
--
-- KEYS: a name by which a proxy routes the script; the restart marker, if the client library allows both.
-- ARGV: the name of the restart marker, which only one shard has.

return string.match(tostring(redis.pcall('INFO', 'server')), 'run_id:(%w+)') or redis.call('GET', ARGV[1]) or ''
