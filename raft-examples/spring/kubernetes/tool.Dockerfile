# The balsa tool. Build it from the directory that contains balsa.jar. The scripts also need sh and tar in this image.
FROM eclipse-temurin:25-jre
COPY balsa.jar /opt/balsa.jar
RUN printf '#!/bin/sh\nexec java -jar /opt/balsa.jar "$@"\n' > /usr/local/bin/balsa && chmod +x /usr/local/bin/balsa
USER 1000
