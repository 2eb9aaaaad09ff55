/// The `tls` and `access` commands, which generate and inspect certificates and client credentials.
/// They work on local files and do not need a running node.
@NullMarked
package dev.verdigris.cli.security;

import org.jspecify.annotations.NullMarked;
