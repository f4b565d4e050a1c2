/// The embedded HTTP server of the web console and the S3 gateway.
@NullMarked
package io.skerry.web;

import org.jspecify.annotations.NullMarked;
