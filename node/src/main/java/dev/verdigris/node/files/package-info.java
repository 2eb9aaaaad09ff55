/// Reading and watching the files that operators write, such as schema files and certificates.
///
/// [TextFile] decodes a file, [FileProblem] describes an I/O error, and [FileWatcher] polls for
/// changes. [CertificateReloader] reloads the certificates of every listener, and
/// [DirectoryLock] keeps other nodes out of a directory. A `FileWatcher` is
/// confined to one thread; the other classes are thread-safe.
@NullMarked
package dev.verdigris.node.files;

import org.jspecify.annotations.NullMarked;
