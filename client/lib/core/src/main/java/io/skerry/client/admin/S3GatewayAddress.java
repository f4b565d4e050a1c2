package io.skerry.client.admin;

import java.util.Optional;

/// How S3 clients reach the gateway that started most recently.
///
/// @param endpoint its URL, without a final slash
/// @param certificate the self-signed certificate that clients must trust, in PEM; empty if the
///   gateway has its operator's certificate or a public URL, or uses no TLS
public record S3GatewayAddress(String endpoint, Optional<String> certificate) {}
