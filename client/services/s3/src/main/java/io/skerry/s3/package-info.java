/// The S3 gateway. [io.skerry.s3.S3Server] is the entry point.
@NullMarked
package io.skerry.s3;

import org.jspecify.annotations.NullMarked;
