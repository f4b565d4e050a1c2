/// Implements the calls on which the S3 gateway builds.
@NullMarked
package io.skerry.client.internal.object;

import org.jspecify.annotations.NullMarked;
