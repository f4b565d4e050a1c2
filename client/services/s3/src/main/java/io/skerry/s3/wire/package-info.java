/// The syntax of S3 requests and responses: addressing, routing, XML and errors.
@NullMarked
package io.skerry.s3.wire;

import org.jspecify.annotations.NullMarked;
