/// Implements the administration API as metadata server requests.
@NullMarked
package io.skerry.client.internal.admin;

import org.jspecify.annotations.NullMarked;
