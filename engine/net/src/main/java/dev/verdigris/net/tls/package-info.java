/// Reads, writes, issues and validates certificates and keys.
///
/// Start with `TlsIdentity.load`, then `CertificateAuthority`. The public types are immutable and
/// thread-safe, and block only on file I/O. See RFC 5280 sections 4.2 and 6.1, RFC 7468 (PEM) and
/// RFC 5958 (PKCS #8).
@NullMarked
package dev.verdigris.net.tls;

import org.jspecify.annotations.NullMarked;
