/// The PostgreSQL listeners as a component of the server: the `[api.pg]` section, and the renewal
/// of their certificates. Start with [PostgresComponent].
@NullMarked
package dev.verdigris.postgres.component;

import org.jspecify.annotations.NullMarked;
