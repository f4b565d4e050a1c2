/// Request bodies: `aws-chunked` framing, POST forms and checksums.
@NullMarked
package io.skerry.s3.payload;

import org.jspecify.annotations.NullMarked;
