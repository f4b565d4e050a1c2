/// Issues credentials: join tokens, access tokens, and new and renewed certificates.
@NullMarked
package io.skerry.metadata.rpc.identity;

import org.jspecify.annotations.NullMarked;
