# The service. Build it from the directory that contains jobs.jar.
FROM eclipse-temurin:25-jre
COPY jobs.jar /opt/jobs.jar
USER 1000
ENTRYPOINT ["java", "-jar", "/opt/jobs.jar"]
