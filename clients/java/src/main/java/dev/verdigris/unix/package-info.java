/// Support for Unix domain sockets whose paths exceed the length limit of a socket address; see
/// unix(7). The only class is `SocketPath`, which has no shared state and can be used from any
/// thread.
@NullMarked
package dev.verdigris.unix;

import org.jspecify.annotations.NullMarked;
