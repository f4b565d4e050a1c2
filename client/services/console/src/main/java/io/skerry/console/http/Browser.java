package io.skerry.console.http;

import java.net.InetAddress;

/// The caller of a request.
///
/// @param description for listings, such as "Firefox on Linux, 10.0.0.7"
public record Browser(String description, InetAddress address) {}
