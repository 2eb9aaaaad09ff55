DELETE FROM machines
WHERE host = :host AND id NOT IN (SELECT value ->> 'id' FROM json_each(:machines));

INSERT INTO machines (host, id, app, address, port, boot_id)
SELECT :host, value ->> 'id', value ->> 'app', value ->> 'address', value ->> 'port',
    (SELECT boot_id FROM verdigris_hosts WHERE is_self)
FROM json_each(:machines) WHERE true
ON CONFLICT (host, id) DO UPDATE
SET app = excluded.app, address = excluded.address, port = excluded.port, boot_id = excluded.boot_id;
