/// The admin protocol, and the Unix socket on which a server offers it.
///
/// [AdminCommand] and [BasicCommand] define the server's own requests together with their JSON
/// form; the server and the CLI both use them. A component adds an [AdminRequest] of its own and
/// serves it through an [AdminRoute]. [AdminSocket] accepts connections on one virtual thread and
/// serves each on another. The manual's page on the admin socket specifies the wire format.
///
/// Each object in a response is an [AdminReply]: a record that is defined beside its request.
@NullMarked
package dev.verdigris.admin;

import org.jspecify.annotations.NullMarked;
