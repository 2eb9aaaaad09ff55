/// Authentication and authorization: users, roles, passwords, tokens and client certificates. The
/// HTTP and PostgreSQL modules extract credentials from their protocols and check them here.
///
/// Start with [dev.verdigris.access.Identities], which is thread-safe, and then `Identity`, which
/// decides what a user may do. Passwords
/// are stored as in RFC 5802 and RFC 7677.
@NullMarked
package dev.verdigris.access;

import org.jspecify.annotations.NullMarked;
