package greeter;

import org.springframework.boot.context.properties.ConfigurationProperties;

/** Follows the config document greeter. It has setters, because Spring Cloud does not refresh records. */
@ConfigurationProperties("greeting")
public class GreetingProperties {
    private volatile String word = "hello";
    private volatile int times = 1;

    public String getWord() {
        return word;
    }

    public void setWord(String word) {
        this.word = word;
    }

    public int getTimes() {
        return times;
    }

    public void setTimes(int times) {
        this.times = times;
    }
}
