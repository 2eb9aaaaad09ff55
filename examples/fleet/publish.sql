DELETE FROM machines
WHERE host = :host AND id NOT IN (SELECT value ->> 'id' FROM json_each(:machines));

INSERT INTO machines (host, id, app, address, port)
SELECT :host, value ->> 'id', value ->> 'app', value ->> 'address', value ->> 'port'
FROM json_each(:machines) WHERE true
ON CONFLICT (host, id) DO UPDATE
SET app = excluded.app, address = excluded.address, port = excluded.port;
