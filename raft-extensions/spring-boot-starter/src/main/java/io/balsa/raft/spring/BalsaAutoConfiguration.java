package io.balsa.raft.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Import;

/** Starts the node or the client that {@link BalsaProperties} describe. */
@AutoConfiguration
@EnableConfigurationProperties(BalsaProperties.class)
@Import({TableConfinement.class, NodeConfiguration.class, ClientConfiguration.class})
class BalsaAutoConfiguration {}
