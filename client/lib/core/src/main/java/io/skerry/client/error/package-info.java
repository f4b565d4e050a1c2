/// The exception that all parts of the API throw. Depends on no other client package.
@NullMarked
package io.skerry.client.error;

import org.jspecify.annotations.NullMarked;
