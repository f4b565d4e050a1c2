/// Key management and the cluster's certificate authority. A master key, stored in a local file or
/// an external key service, wraps the namespace keys, the CA key and the MAC secrets. Namespace
/// keys wrap file keys. Start with {@link io.skerry.metadata.security.KeyRing}, which caches the
/// unwrapped keys.
@NullMarked
package io.skerry.metadata.security;

import org.jspecify.annotations.NullMarked;
