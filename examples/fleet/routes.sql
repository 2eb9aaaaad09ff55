SELECT m.app, m.address, m.port, h.routable
FROM machines m JOIN verdigris_hosts h
    ON h.name = m.host AND coalesce(h.boot_id = m.boot_id, true)
WHERE h.routable OR h.last_known
ORDER BY m.app, h.routable DESC, m.address, m.port
