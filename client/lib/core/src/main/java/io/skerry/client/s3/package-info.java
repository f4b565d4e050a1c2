/// The calls on which the S3 gateway builds. Like `io.skerry.client.spi`, this package is for front
/// ends and may change in any release.
@NullMarked
package io.skerry.client.s3;

import org.jspecify.annotations.NullMarked;
