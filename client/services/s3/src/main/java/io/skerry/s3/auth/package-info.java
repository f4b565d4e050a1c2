/// Request signatures, and the cache of clients that act with verified keys.
@NullMarked
package io.skerry.s3.auth;

import org.jspecify.annotations.NullMarked;
