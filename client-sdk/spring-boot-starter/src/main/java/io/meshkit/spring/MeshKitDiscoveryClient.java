package io.meshkit.spring;

import io.meshkit.client.ResolvedService;
import io.meshkit.client.ServiceCache;
import java.util.List;
import java.util.Locale;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Lists all instances that accept calls, of every priority and subset. */
final class MeshKitDiscoveryClient implements DiscoveryClient {
    private final ServiceCache services;

    MeshKitDiscoveryClient(ServiceCache services) {
        this.services = services;
    }

    /** The names of services are in lower case, and applications that come from Eureka write them in upper case. */
    static String serviceName(String serviceId) {
        return serviceId.toLowerCase(Locale.ROOT);
    }

    @Override
    public String description() {
        return "MeshKit Registry discovery client";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        ResolvedService service = services.get(serviceName(serviceId));
        return PeerInstance.of(serviceId, service, service.endpoints());
    }

    @Override
    public List<String> getServices() {
        return services.names();
    }
}
