package io.skerry.daemon.config;

import java.nio.file.Path;

/// The `tls` section of every server.
public record TlsFiles(
    @Key(
            doc = "PEM certificate chain of this node, its own certificate first.",
            defaultValue = "conf/tls/certificate.pem")
        Path certificate,
    @Key(
            doc = "PEM private key of this node (PKCS #8, unencrypted).",
            defaultValue = "conf/tls/key.pem")
        Path key,
    @Key(
            doc = "PEM certificate of the cluster's certificate authority.",
            defaultValue = "conf/tls/authority.pem")
        Path ca) {}
