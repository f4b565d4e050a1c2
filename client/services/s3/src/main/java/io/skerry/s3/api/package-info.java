/// The S3 operations, implemented on the client library.
@NullMarked
package io.skerry.s3.api;

import org.jspecify.annotations.NullMarked;
