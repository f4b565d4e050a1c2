/// The service that runs one link.
@NullMarked
package io.skerry.mirror.service;

import org.jspecify.annotations.NullMarked;
