/// Runs the discovery engine on a real node, with threads, the node's store and definition files.
///
/// Start with [RegistryService], which any thread may call. [NodeEnvironment] connects the engine to
/// the node, and gives each of its task queues a [Worker].
@NullMarked
package dev.verdigris.discovery.runtime;

import org.jspecify.annotations.NullMarked;
