/// Certificates, peer identities and tokens. Part of the library's public API.
@NullMarked
package io.skerry.transport.security;

import org.jspecify.annotations.NullMarked;
