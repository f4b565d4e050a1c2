/// Converts blocks between plaintext and their stored form: compression, then authenticated
/// encryption.
@NullMarked
package io.skerry.client.internal.crypto;

import org.jspecify.annotations.NullMarked;
