/// Commands that send a request to the admin socket of a running node and print the response. Each
/// class implements one top-level command, such as `cluster` or `sync`.
@NullMarked
package dev.verdigris.cli.admin;

import org.jspecify.annotations.NullMarked;
