-- Makes PostgreSQL present the host's certificate. A reload applies it to new connections.
ALTER SYSTEM SET ssl_cert_file = '/etc/postgres/host.pem';
ALTER SYSTEM SET ssl_key_file = '/etc/postgres/host.pem';
ALTER SYSTEM SET ssl = on;
SELECT pg_reload_conf();
