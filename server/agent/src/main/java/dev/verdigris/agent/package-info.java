/// The server: a node, its components, configuration reloading and the built-in admin commands.
///
/// Start with [Agent], then read `ServerHooks`, which starts the components for each actor of the
/// node. The components are listed in `dev.verdigris.config.Components` and implemented in their
/// own modules. `ARCHITECTURE.md` lists the threads.
@NullMarked
package dev.verdigris.agent;

import org.jspecify.annotations.NullMarked;
