/// The `consul` command, which copies the services and checks of the local Consul agent into
/// replicated tables.
@NullMarked
package dev.verdigris.cli.consul;

import org.jspecify.annotations.NullMarked;
