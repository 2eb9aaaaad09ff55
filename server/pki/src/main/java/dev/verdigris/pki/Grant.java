package dev.verdigris.pki;

import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;

/// The signer's response to a successful request.
///
/// @param revocations all revocation lists for a new node; empty for a renewal
/// @param peers bootstrap peers for a new node; empty for a renewal
record Grant(X509Certificate certificate, List<X509CRL> revocations, List<Endpoint> peers) {}
