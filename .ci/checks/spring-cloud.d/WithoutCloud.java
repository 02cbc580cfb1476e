package greeter;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Has the starter with the plain client and no Spring Cloud. */
@SpringBootApplication
public class WithoutCloud {
    public static void main(String[] args) {
        SpringApplication.run(WithoutCloud.class, args);
    }
}
