package dev.verdigris.pki;

import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;

/// A signer's response to a successful request. The lists that do not apply to it are empty.
///
/// @param chain the node's new certificate, followed by those of its issuers
/// @param revocations all lists for a new node; otherwise those that concern the request
/// @param peers bootstrap peers for a new node; in a status for a new host, the signer itself
/// @param signerChain the node's new intermediate certificate, followed by those of its issuers
/// @param roots see [TrustStore#roots]
/// @param rotations see [TrustStore#rotations]
record Grant(
    List<X509Certificate> chain,
    List<X509CRL> revocations,
    List<Endpoint> peers,
    List<X509Certificate> signerChain,
    List<X509Certificate> roots,
    List<String> rotations,
    int clusterId) {}
